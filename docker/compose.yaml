# Three coordinators and four workers, each with a volume of its own, over TLS.
#   docker compose -f docker/compose.yaml up -d --build --wait
#   docker compose -f docker/compose.yaml run --rm client init my-job
#   docker compose -f docker/compose.yaml run --rm client submit my-job/word-count.ts my-job/input --out counts
# The page is on https://localhost:7101 (its token: docker compose … run --rm client token create --role client).
x-node: &node
  image: fanfold
  restart: unless-stopped
  depends_on:
    role-certs:
      condition: service_completed_successfully

x-coordinator-environment: &coordinator
  FANFOLD_COORDINATOR_LISTEN: 0.0.0.0:7101
  FANFOLD_COORDINATOR_INITIAL_PEERS: a=coordinator-a:7101,b=coordinator-b:7101,c=coordinator-c:7101
  FANFOLD_COORDINATOR_DATA_DIR: /var/lib/fanfold
  FANFOLD_TOKEN_FILE: /certs/secret
  FANFOLD_TLS_CA: /certs/ca.pem
  FANFOLD_HEALTH_URL: https://127.0.0.1:7101/healthz

x-worker-environment: &worker
  FANFOLD_COORDINATORS: wss://coordinator-a:7101,wss://coordinator-b:7101,wss://coordinator-c:7101
  FANFOLD_WORKER_LISTEN: 0.0.0.0:7200
  FANFOLD_WORKER_SLOTS: "2"
  FANFOLD_WORKER_DATA_DIR: /var/lib/fanfold
  FANFOLD_WORKER_EXECUTOR_MEMORY: 2G
  FANFOLD_TLS_CA: /certs/ca.pem
  FANFOLD_HEALTH_URL: https://127.0.0.1:7200/healthz

services:
  # Once: an authority, certificates and the cluster's secret. What is there already is left as it is.
  certs:
    image: fanfold
    build:
      context: ..
      dockerfile: docker/Dockerfile
    command: [certs, create, coordinator-a, coordinator-b, coordinator-c, --secret, --keep, --dir, /certs]
    volumes: [certs:/certs]
    healthcheck: { disable: true }
  worker-certs:
    image: fanfold
    command: [certs, create, worker-1, worker-2, worker-3, worker-4, --role, worker, --keep, --dir, /certs]
    volumes: [certs:/certs]
    healthcheck: { disable: true }
    depends_on:
      certs:
        condition: service_completed_successfully
  # Gives each role only its own files, because a job can read whatever its worker can. No role gets the authority's key.
  role-certs:
    image: fanfold
    entrypoint: [sh, -ec]
    command:
      - |
        cd /certs
        cp -pu ca.pem secret coordinator-*.pem /roles/coordinator
        cp -pu ca.pem worker-*.pem /roles/worker
        cp -pu ca.pem secret /roles/client
    volumes:
      - certs:/certs:ro
      - coordinator-certs:/roles/coordinator
      - worker-certs:/roles/worker
      - client-certs:/roles/client
    healthcheck: { disable: true }
    depends_on:
      worker-certs:
        condition: service_completed_successfully

  coordinator-a:
    <<: *node
    command: [coordinator, --id, a]
    environment:
      <<: *coordinator
      FANFOLD_TLS_CERT: /certs/coordinator-a.pem
      FANFOLD_TLS_KEY: /certs/coordinator-a-key.pem
    ports: ["127.0.0.1:7101:7101"]
    volumes: [coordinator-certs:/certs:ro, coordinator-a:/var/lib/fanfold]
  coordinator-b:
    <<: *node
    command: [coordinator, --id, b]
    environment:
      <<: *coordinator
      FANFOLD_TLS_CERT: /certs/coordinator-b.pem
      FANFOLD_TLS_KEY: /certs/coordinator-b-key.pem
    volumes: [coordinator-certs:/certs:ro, coordinator-b:/var/lib/fanfold]
  coordinator-c:
    <<: *node
    command: [coordinator, --id, c]
    environment:
      <<: *coordinator
      FANFOLD_TLS_CERT: /certs/coordinator-c.pem
      FANFOLD_TLS_KEY: /certs/coordinator-c-key.pem
    volumes: [coordinator-certs:/certs:ro, coordinator-c:/var/lib/fanfold]

  worker-1:
    <<: *node
    command: [worker, --name, worker-1, --advertise, "worker-1:7200"]
    environment:
      <<: *worker
      FANFOLD_TLS_CERT: /certs/worker-1.pem
      FANFOLD_TLS_KEY: /certs/worker-1-key.pem
    volumes: [worker-certs:/certs:ro, worker-1:/var/lib/fanfold, data:/data]
    # Long enough to finish what it runs and to serve what it holds.
    stop_grace_period: 6m
  worker-2:
    <<: *node
    command: [worker, --name, worker-2, --advertise, "worker-2:7200"]
    environment:
      <<: *worker
      FANFOLD_TLS_CERT: /certs/worker-2.pem
      FANFOLD_TLS_KEY: /certs/worker-2-key.pem
    volumes: [worker-certs:/certs:ro, worker-2:/var/lib/fanfold, data:/data]
    # Long enough to finish what it runs and to serve what it holds.
    stop_grace_period: 6m
  worker-3:
    <<: *node
    command: [worker, --name, worker-3, --advertise, "worker-3:7200"]
    environment:
      <<: *worker
      FANFOLD_TLS_CERT: /certs/worker-3.pem
      FANFOLD_TLS_KEY: /certs/worker-3-key.pem
    volumes: [worker-certs:/certs:ro, worker-3:/var/lib/fanfold, data:/data]
    # Long enough to finish what it runs and to serve what it holds.
    stop_grace_period: 6m
  worker-4:
    <<: *node
    command: [worker, --name, worker-4, --advertise, "worker-4:7200"]
    environment:
      <<: *worker
      FANFOLD_TLS_CERT: /certs/worker-4.pem
      FANFOLD_TLS_KEY: /certs/worker-4-key.pem
    volumes: [worker-certs:/certs:ro, worker-4:/var/lib/fanfold, data:/data]
    # Long enough to finish what it runs and to serve what it holds.
    stop_grace_period: 6m

  # For one command at a time: docker compose run --rm client jobs
  client:
    image: fanfold
    profiles: [client]
    environment:
      FANFOLD_COORDINATORS: wss://coordinator-a:7101,wss://coordinator-b:7101,wss://coordinator-c:7101
      FANFOLD_TOKEN_FILE: /certs/secret
      FANFOLD_TLS_CA: /certs/ca.pem
    volumes: [client-certs:/certs:ro, data:/data]
    healthcheck: { disable: true }

volumes:
  certs:
  coordinator-certs:
  worker-certs:
  client-certs:
  data:
  coordinator-a:
  coordinator-b:
  coordinator-c:
  worker-1:
  worker-2:
  worker-3:
  worker-4:
