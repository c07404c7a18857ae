services:
  redis1: &server
    extends: {file: ../base.yaml, service: program}
    entrypoint: redis-server --protected-mode no
  redis2: &replica {<<: *server, command: --replicaof redis1 6379}
  redis3: *replica
  sentinel1: &sentinel
    <<: *server
    # Sentinel rewrites its configuration file.
    entrypoint: sh -c 'cp /files/sentinel.conf /tmp && exec redis-sentinel /tmp/sentinel.conf'
  sentinel2: *sentinel
  sentinel3: *sentinel
