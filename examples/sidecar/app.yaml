name: app
services:
  app:
    image: busybox
    command: [sh, -c, 'echo "hello from $$(hostname)" >/tmp/index.html; exec httpd -f -p 127.0.0.1:3000 -h /tmp']
    stop_signal: SIGKILL
    networks:
      apps: {ipv4_address: 10.48.255.10}
  sidecar:
    image: haproxy:lts
    command: [haproxy, -db, -f, /haproxy.cfg]
    network_mode: service:app
    volumes: ["./haproxy.cfg:/haproxy.cfg:ro"]
networks:
  apps: {external: true}
