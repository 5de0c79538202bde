# The broker's image: /opt/kafka with every tool, on Debian 12. From the project's root:
#
#   docker build -t kraftlab -f compose/Dockerfile .
#
# That makes the quick build. For the fully optimized one, add --build-arg PRESET=release.
#
# TREE names a distribution tree in the build context that was built on Debian 12 already; without
# it one is built here, unless the context is a release (an unpacked archive, or lib/kraftlab):
#
#   docker build -t kraftlab -f compose/Dockerfile --build-arg TREE=build/kafka .
#
# It can replace the images of Kafka, ZooKeeper and Schema Registry that image/vendors.txt lists.

FROM debian:bookworm-slim AS build
ARG TREE=
ARG PRESET=quick
WORKDIR /src
COPY . .
RUN set -eu; \
    if [ -z "$TREE" ] && [ -d build/kafka/libs/licences ]; then TREE=build/kafka; fi; \
    if [ -z "$TREE" ]; then \
      apt-get update; \
      DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        $(awk '/^[^#]/ && $2 ~ /build|quick/ { print $1 }' labs/packaging/packages.txt); \
      cmake --preset "$PRESET" -B /build -DCMAKE_EXE_LINKER_FLAGS=-s \
        -DKRAFTLAB_TESTS=OFF -DKRAFTLAB_BENCH=OFF; \
      cmake --build /build --target distribution -j "$(KRAFTLAB_BUILD=/build ./lab _jobs)"; \
      TREE=/build/kafka; \
    fi; \
    mkdir -p /image/opt /image/etc/kafka/secrets /image/var/lib/kafka/live /image/mnt/shared/config; \
    cp -r "$TREE" /image/opt/kafka; \
    rm -rf /image/opt/kafka/logs; \
    cp -r compose/image /image/etc/kafka/docker; \
    chmod -R 755 /image/etc/kafka/docker

FROM debian:bookworm-slim
COPY labs/packaging/packages.txt /tmp/
RUN set -eu; \
    apt-get update; \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      $(awk '/^[^#]/ && $2 ~ /image/ { print $1 }' /tmp/packages.txt); \
    rm -rf /tmp/packages.txt /var/lib/apt/lists/* /var/cache/apt/* /var/log/apt /var/log/dpkg.log \
      /var/cache/debconf/* /var/lib/dpkg/*-old /var/lib/dpkg/info/*.symbols; \
    useradd --create-home --uid 1000 --groups root --shell /bin/bash appuser
COPY --from=build --chown=appuser:root /image/ /
RUN /etc/kafka/docker/install

# A client on this machine; the rest by KAFKA_* variables.
EXPOSE 9092
ENV KAFKA_HOME=/opt/kafka
USER appuser
WORKDIR /opt/kafka
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
ENTRYPOINT ["/etc/kafka/docker/entrypoint"]
CMD ["/etc/kafka/docker/run"]
