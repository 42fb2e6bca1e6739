# One site of a ring. See docs/setup/containers.md.
#
#   docker compose run --rm join --site NAME --plan HASH --table HOST:PORT
#   docker compose up --detach        # at a site with a coordinator: docker compose --profile coordinator up --detach
#
# The containers use the host's network, and so the ports of the ring file and the host's firewall. By default these are
# TCP 7100 and UDP 7101 for the device, UDP 7102 for the heartbeat source, and TCP 7103 and 7443 for the coordinator.

name: countersign

x-container: &container
  image: localhost/countersign:latest
  network_mode: host
  volumes: [ "site:/node" ]
  user: "10001:10001"
  read_only: true
  tmpfs: [ "/tmp:exec,mode=1777" ]   # Java unpacks native libraries there
  cap_drop: [ ALL ]
  security_opt: [ no-new-privileges ]
  ulimits: { memlock: 8388608, core: 0 }   # a device locks 4 MiB for its shares

x-node: &node
  <<: *container
  entrypoint: [ site-node, run, --hold ]
  restart: always
  stop_grace_period: 20s
  healthcheck: { test: [ CMD, site-node, ready ], interval: 10s, timeout: 5s, start_period: 5m }

services:
  join:
    <<: *container
    profiles: [ join ]
    entrypoint: [ site-node, join ]
  device:
    <<: *node
    environment: { ROLE: device }
  pulse:
    <<: *node
    environment: { ROLE: pulse }
  coordinator:
    <<: *node
    profiles: [ coordinator ]
    environment: { ROLE: coordinator }

volumes:
  site:
