# A node image built from a registry's base image. deploy/src/dist/image.sh builds one without a registry.
#   mvn -Pdist -DskipTests package && docker build -f deploy/docs/examples/three-places/Dockerfile deploy/target
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends openjdk-17-jre-headless libssl3 libsodium23 && rm -rf /var/lib/apt/lists/* \
 && useradd --system --uid 10001 --home-dir /node countersign
ADD countersign-*.tar.gz /opt/
RUN mv /opt/countersign-* /opt/countersign && /opt/countersign/bin/countersign --prepare
USER countersign
WORKDIR /node
ENTRYPOINT ["/opt/countersign/bin/countersign"]
CMD ["node", "run", "--conf", "/node/node.conf"]
