global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints:
  web: {address: ":8070"}
providers:
  http:
    endpoint: http://127.0.0.1:7941/discovery/traefik?network=site
    headers: {Authorization: Bearer TOKEN}
    pollInterval: 1s
