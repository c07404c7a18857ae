name: backend
services:
  api:
    image: busybox
    command: [sh, -c, 'echo "hello from $$(hostname)" >/tmp/index.html; exec httpd -f -h /tmp']
    stop_signal: SIGKILL
    scale: 2
    networks: [shop]
networks:
  shop: {external: true}
