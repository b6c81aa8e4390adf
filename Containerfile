# An image in which hb-master is process 1 (docs/containers.md). The Debian package lies beside this file.
FROM docker.io/library/debian:12-slim
COPY ha-suite_*.deb /tmp/
RUN apt-get update \
    && apt-get install --yes --no-install-recommends /tmp/ha-suite_*.deb \
    && rm -r /tmp/ha-suite_*.deb /var/lib/apt/lists/*
VOLUME /var/lib/ha-suite
HEALTHCHECK CMD ["hactl", "status", "--check"]
ENTRYPOINT ["/usr/lib/ha-suite/hb-master", "--log", "stderr"]
