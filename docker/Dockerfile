# One image for every role: `docker run fanfold coordinator …`, `worker …`, `submit …`.
# Build from the root of the checkout: docker build -f docker/Dockerfile -t fanfold .
FROM node:26-bookworm-slim AS build
WORKDIR /src
COPY . .
# Credentials from a role or a service account need the AWS package, an optional peer that npm does not install by itself.
RUN npm pack && npm install --global --prefix /app --omit=peer ./fanfold-*.tgz @aws-sdk/credential-providers@3 @azure/identity@4 google-auth-library@11

FROM node:26-bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
# The image's own unprivileged user; the folders it writes to exist beforehand, so that volumes get its rights.
RUN install -d -o node -g node /var/lib/fanfold /certs /data /roles/coordinator /roles/worker /roles/client
COPY --from=build --chown=root:root /app /app
RUN ln -s /app/bin/fanfold /usr/local/bin/fanfold
USER node
WORKDIR /data
ENV NODE_ENV=production
EXPOSE 7101 7200
# A daemon records its address in its data folder. FANFOLD_HEALTH_URL overrides that.
HEALTHCHECK --interval=5s --timeout=3s --start-period=10s --retries=3 CMD ["fanfold", "health", "--data-dir", "/var/lib/fanfold"]
# Process 1 inherits the programs that tasks leave behind, and Node would never reap them. -s allows `docker run --init` too.
ENTRYPOINT ["tini", "-s", "--", "fanfold"]
CMD ["--help"]
