services:
  nats1: &member
    extends: {file: ../base.yaml, service: program}
    entrypoint: >-
      nats-server --jetstream --cluster_name test --cluster nats://0.0.0.0:6222
      --routes nats://nats1:6222,nats://nats2:6222,nats://nats3:6222
    command: --name nats1
    ports: ["4222:4222"]
  nats2: {<<: *member, command: --name nats2}
  nats3: {<<: *member, command: --name nats3}
