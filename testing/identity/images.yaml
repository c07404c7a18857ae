# Stand-ins for the images of docs/guides/identity.md, with those images' users and paths.
services:
  program:
    image: programs
    stop_signal: KILL
    environment:
      PATH: /program/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin:/bin
    volumes: [/usr:/usr:ro]
  postgres:
    extends: program
    environment:
      LD_LIBRARY_PATH: /program/usr/lib/${MULTIARCH}
      PGDATA: /var/lib/postgresql/data
    volumes: ["${CLUSTER_PROGRAMS}/postgres:/program:ro"]
    tmpfs: [/var/lib/postgresql:uid=999, /var/run/postgresql:uid=999]
  haproxy:
    extends: program
    user: "99"
  traefik:
    extends: program
    entrypoint: /traefik
    volumes: ["${TRAEFIK}:/traefik:ro"]
