name: frontend
services:
  web:
    image: busybox
    # Forwards each connection to the service "api", which runs on another host.
    command: [nc, -ll, -p, "80", -e, nc, api, "80"]
    stop_signal: SIGKILL
    ports: ["8080:80"]
    networks: [shop]
networks:
  shop: {external: true}
