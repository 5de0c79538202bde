# The workbench: all that ./lab needs to build, run and grade, for a machine that has only Docker.
# The checkout is not in it; compose/workbench.yml mounts it at /kraftlab.
FROM debian:bookworm-slim
COPY labs/packaging/packages.txt /tmp/
RUN set -eu; \
    apt-get update; \
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      $(awk '/^[^#]/ && $2 ~ /build|quick|checkout|workbench|lab-/ { print $1 }' /tmp/packages.txt); \
    rm -rf /tmp/packages.txt /var/lib/apt/lists/* /var/cache/apt/*
COPY compose/workbench/certificates/ /usr/local/share/ca-certificates/
ENV PIP_CERT=/etc/ssl/certs/ca-certificates.crt
RUN update-ca-certificates && python3 -m venv /opt/clients && \
    /opt/clients/bin/pip install --no-cache-dir 'confluent-kafka[avro]' 'psycopg[binary]' aiokafka kafka-python ipython
COPY compose/workbench/enter /usr/local/bin/enter
ENV KRAFTLAB_BUILD=/keep/build CCACHE_DIR=/keep/ccache GOPATH=/keep/go GOCACHE=/keep/go-build \
    LAB_PYTHON=/opt/clients/bin/python PATH=/keep/build/kafka/bin:/keep/home/golang/bin:/usr/local/bin:/usr/bin:/bin \
    LANG=C.UTF-8 HOME=/keep/home
VOLUME /keep
WORKDIR /kraftlab
ENTRYPOINT ["enter"]
