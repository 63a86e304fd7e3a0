inPlace: true
