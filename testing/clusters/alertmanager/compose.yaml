services:
  alertmanager1: &member
    extends: {file: ../base.yaml, service: program}
    command: >-
      prometheus-alertmanager --config.file=/files/alertmanager.yaml --storage.path=/tmp
      --cluster.peer=alertmanager1:9094 --cluster.peer=alertmanager2:9094
    ports: ["9093:9093"]
    # Debian's build reads its templates from /usr/share.
    volumes: ["${CLUSTER_PROGRAMS}/alertmanager/usr/share:/usr/share:ro"]
  alertmanager2: *member
