# yaml-language-server: $schema=../../node/src/main/packaging/weft.schema.json
networks:
  - name: store
    subnet: 10.50.0.0/16
services:
  - name: catalog
    network: store
    select: {app: catalog}
    ports: ["80:8080"]
    publish: [8050]
    health-interval: 1s
policies:
  - name: orders-db
    network: store
    select: {app: db}
    allow:
      - {from: {app: catalog}, ports: [tcp/5432]}
routes:
  - network: store
    subnet: 198.51.100.0/24
    host: h2
    masquerade: true
