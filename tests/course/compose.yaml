# A cluster that kraft-lab doesn't know. Its settings are in a mounted file, only the client ports are published, and
# a shell script that doesn't pass on signals is the first process. OwnComposeFileTest starts it.
name: course

x-node: &node
  image: apache/kafka:4.4.0
  restart: always
  stop_grace_period: 2s
  command: [bash, /course/start]
  volumes: [".:/course:ro"]

services:
  kafka01:
    <<: *node
    container_name: kafka01
    hostname: kafka01
    ports: ["127.0.0.1:29192:29192"]
  kafka02:
    <<: *node
    container_name: kafka02
    hostname: kafka02
    ports: ["127.0.0.1:29292:29292"]
  kafka03:
    <<: *node
    container_name: kafka03
    hostname: kafka03
    ports: ["127.0.0.1:29392:29392"]
  unrelated:
    <<: *node
    command: [sleep, "3600"]
