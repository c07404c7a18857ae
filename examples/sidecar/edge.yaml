name: edge
services:
  nginx:
    image: nginx:stable
    command: [nginx, -c, /nginx.conf]
    network_mode: host
    volumes: ["./nginx.conf:/nginx.conf:ro"]
