image: registry.example/agent:v1 # enter your image
config:
  LOG_LEVEL: info
secret:
  TOKEN: example # commit a real secret only encrypted
