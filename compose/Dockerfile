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

# Selects the built tree or the sources. The next stage runs again only if the selected files have changed.
FROM debian:bookworm-slim AS input
ARG TREE=
WORKDIR /context
COPY . .
RUN set -eu; \
    if [ -z "$TREE" ] && [ -d build/kafka/libs/licences ]; then TREE=build/kafka; fi; \
    mkdir -p /src/build; \
    if [ -n "$TREE" ]; then \
      cp -r "$TREE" /src/build/kafka; \
      touch /packages; \
    else \
      cp -r --parents CMakeLists.txt CMakePresets.json broker lab labs notes protocol compose/image/vendors.txt /src; \
      awk '/^[^#]/ && $2 ~ /build|quick/ { print $1 }' labs/packaging/packages.txt >/packages; \
    fi

FROM debian:bookworm-slim AS build
COPY --from=input /packages /packages
RUN set -eu; \
    if [ -s /packages ]; then \
      apt-get update; \
      DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $(cat /packages); \
    fi
ARG PRESET=quick
WORKDIR /src
COPY --from=input /src .
RUN set -eu; \
    if [ ! -d build/kafka ]; then \
      cmake --preset "$PRESET" -B build -DCMAKE_EXE_LINKER_FLAGS=-s \
        -DKRAFTLAB_TESTS=OFF -DKRAFTLAB_BENCH=OFF; \
      mkdir .lab; \
      ./lab _build distribution; \
    fi; \
    mkdir -p /image/opt /image/etc/kafka/secrets /image/var/lib/kafka/live /image/mnt/shared/config; \
    cp -r build/kafka /image/opt/kafka; \
    rm -rf build /image/opt/kafka/logs
COPY compose/image /image/etc/kafka/docker
RUN chmod -R 755 /image/etc/kafka/docker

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

# The port for clients. Other listeners are configured with KAFKA_* variables.
EXPOSE 9092
ENV KAFKA_HOME=/opt/kafka
USER appuser
WORKDIR /opt/kafka
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
ENTRYPOINT ["/etc/kafka/docker/entrypoint"]
CMD ["/etc/kafka/docker/run"]
