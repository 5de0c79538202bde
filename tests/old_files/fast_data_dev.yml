# A ferry timetable, on one image that has a broker, ZooKeeper and more. Ports come in ranges, and
# comments follow the values.
version: '2'
services:
  harbor:
    ports:
      - 9092:9092  # the ticket machines connect here
      - 18081-18082:8081-8082  # two services that the new image does not have
      - 13030:3030  # a web page, which it does not have either
      - 19581-19582:9581-9582
      - 12181:2181
    environment:
      RUNTESTS: 0  # a variable that only this image reads
      ADV_HOST: localhost  # becomes the advertised listener
    image: landoop/fast-data-dev:2.2
