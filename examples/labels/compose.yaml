name: hello
services:
  web:
    image: busybox
    command: [sh, -c, 'hostname >/tmp/index.html; exec httpd -f -p 8080 -h /tmp']
    stop_signal: SIGKILL
    labels:
      weft.service.name: hello
      weft.service.ports: "80:8080"
      weft.service.publish: "8060"
networks:
  default:
    driver: weft
    driver_opts: {label-services: "true"}
    ipam: {driver: weft}
