services:
  kafka1: &member
    extends: {file: ../base.yaml, service: program}
    command:
      - sh
      - -ec
      - |
        echo "node.id=$$ID" | cat /files/server.properties - >/tmp/server.properties
        java kafka.tools.StorageTool format --cluster-id d2VmdC1rYWZrYS10ZXN0cw --config /tmp/server.properties
        exec java kafka.Kafka /tmp/server.properties
    environment: {ID: 1}
  kafka2: {<<: *member, environment: {ID: 2}}
  kafka3: {<<: *member, environment: {ID: 3}}
