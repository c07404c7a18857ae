# A container beside member number NODE, in which the tests run PROGRAM/client:
#
#   client prepare   creates the replicated stream or topic, if there is none
#   client leads     succeeds if this member takes the cluster's writes
#   client write     writes NODE.0, NODE.1 and so on without end, and prints the acknowledged values
#   client read      prints the stored values
name: client
services:
  client:
    extends: {file: base.yaml, service: program}
    container_name: client
    network_mode: container:${MEMBER}
    environment: [NODE]
    command: sleep infinity
