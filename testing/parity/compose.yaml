# The containers that the parity probes observe. Every subject runs one copy, on the driver DRIVER.
# Each serves "NAME saw CLIENT" on port 80.
x-server: &server
  image: busybox
  stop_signal: SIGKILL
  volumes: ["${WORK}/www:/www:ro"]
  command: [httpd, -f, -h, /www]
x-driver: &driver
  driver: ${DRIVER}
  ipam: {driver: "${IPAM}"}

services:
  app:
    <<: *server
    hostname: app
    expose: ["80"]
    extra_hosts: ["host:host-gateway"]
    labels: {traefik.enable: "true", traefik.http.routers.app.rule: "Host(`app`)"}
  web:
    <<: *server
    hostname: web
    networks: {default: {aliases: [www]}}
    # Port 81 listens only on the container's own address.
    command: [sh, -c, 'httpd -h /www -p $$(hostname -i | sed s/::ffff://):81; exec httpd -f -h /www -p 80']
    ports:
      - 810${INDEX}:80
      - 811${INDEX}:81
      - 127.0.0.1:812${INDEX}:80
      - 813${INDEX}:5151/udp
      - 814${INDEX}:80
      - 818${INDEX}:83
      - 819${INDEX}:84
      - "82"
  sidecar: {image: busybox, stop_signal: SIGKILL, network_mode: "service:app"}
  admin: {<<: *server, hostname: admin, cap_add: [NET_ADMIN]}
  home: {<<: *server, hostname: home, networks: [default, vlan]}
  sealed: {<<: *server, hostname: sealed, networks: [sealed]}
  dual: {<<: *server, hostname: dual, networks: [dual], ports: ["815${INDEX}:80"]}
  flushed: {<<: *server, hostname: flushed, networks: [wide], ports: ["820${INDEX}:80"]}
  twin: {<<: *server, hostname: twin, networks: [wide], dns: [203.0.113.53, 203.0.113.54]}

networks:
  default: *driver
  wide: *driver
  sealed: {<<: *driver, internal: true}
  dual:
    driver: ${DRIVER}
    enable_ipv6: true
    ipam: {driver: "${IPAM}", config: [{subnet: "fd00:95:${INDEX}::/64"}]}
  vlan: {external: true}
