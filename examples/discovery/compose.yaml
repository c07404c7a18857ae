name: site
x-server: &server
  image: busybox
  command: [sh, -c, 'cd /tmp; echo $$VERSION >index.html; echo site_ready 1 >metrics.txt; exec httpd -f -p 8080']
  stop_signal: SIGKILL
  expose: [8080]
  networks: [site]
x-labels: &labels
  prometheus.io/scrape: "true"
  prometheus.io/path: /metrics.txt
  traefik.enable: "true"
  traefik.http.routers.site.rule: Host(`site.example`)
  traefik.http.routers.site.service: site
services:
  stable:
    <<: *server
    environment: {VERSION: stable}
    labels:
      <<: *labels
      traefik.http.services.site.loadbalancer.server.weight: "3"
  canary:
    <<: *server
    environment: {VERSION: canary}
    labels:
      <<: *labels
      traefik.http.services.site.loadbalancer.server.weight: "1"
      traefik.http.routers.canary.rule: Host(`site.example`) && Header(`X-Canary`, `yes`)
      traefik.http.routers.canary.service: canary
      traefik.http.services.canary.loadbalancer.server.port: "8080"
networks:
  site: {external: true}
