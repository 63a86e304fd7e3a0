image: registry.example/agent:v1 # enter your image
config: # quote numbers, because Helm writes large ones with an exponent
  LOG_LEVEL: info
secret:
  TOKEN: example # commit a real secret only encrypted
