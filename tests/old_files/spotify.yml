# Door sensors, in the first compose format: no `version`, no `services`, one image for everything.
sensors:
  environment:
    NUM_PARTITIONS: 3
    ADVERTISED_PORT: 9092
    ADVERTISED_HOST: 127.0.0.1
  ports:
    - "9092:9092"
    - "12181:2181"
  image: spotify/kafka
