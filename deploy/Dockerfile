# The image for kubernetes.yaml. The build context has the package from `npm pack`, and a directory `fleet`.
FROM node:26-trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends openssh-client && rm -rf /var/lib/apt/lists/*
COPY pointsman-*.tgz /tmp/
RUN npm install --global /tmp/pointsman-*.tgz
COPY --chown=node fleet /fleet
USER node
