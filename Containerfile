# An image in which hb-master is process 1 (docs/guide/containers.md). The build context has the Debian package.
FROM docker.io/library/debian:13-slim
COPY ha-suite_*.deb /tmp/
RUN apt-get update \
    && apt-get install --yes --no-install-recommends /tmp/ha-suite_*.deb ca-certificates curl libnftables1 \
    && rm -r /tmp/ha-suite_*.deb /var/lib/apt/lists/*
VOLUME /var/lib/ha-suite
ENTRYPOINT ["/usr/lib/ha-suite/hb-master", "--log", "stderr"]
