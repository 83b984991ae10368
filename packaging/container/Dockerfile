# A replacement for etcd's image. Built from an unpacked tarball of eng/package.sh (docs/install.md):
#   docker build --tag netcd --file Dockerfile netcd-VERSION-linux-x64
ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates libssl3 \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir --mode 700 /var/lib/etcd
COPY netcd netcdctl healthy /usr/local/bin/
# Compose files and manifests that run etcd, etcdctl or etcdutl keep working.
RUN ln -s netcd /usr/local/bin/etcd && ln -s netcdctl /usr/local/bin/etcdctl && ln -s netcdctl /usr/local/bin/etcdutl
ENV ETCD_DATA_DIR=/var/lib/etcd \
    ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379
VOLUME /var/lib/etcd
EXPOSE 2379 2380
HEALTHCHECK --start-period=30s CMD ["healthy"]
CMD ["netcd"]
