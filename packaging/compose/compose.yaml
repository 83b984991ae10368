# Three members with the console, Prometheus and Grafana, to try netcd on one machine. Build the image first: see docs/install.md.
# Nothing asks for a password, so all ports are published on the loopback address only.
name: netcd

x-member: &member
  image: ${NETCD_IMAGE:-netcd:0.11.0}
  pull_policy: never
  user: "65534:65534"
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 5s
  environment:
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
    ETCD_AUTO_COMPACTION_RETENTION: 1h

# The members advertise the addresses of this machine. Other containers use http://n1:2379 and so on.
services:
  n1:
    <<: *member
    command:
      - netcd
      - --name=n1
      - --initial-advertise-peer-urls=http://n1:2380
      - --advertise-client-urls=http://127.0.0.1:2379
      - --console-urls=http://0.0.0.0:2378
    ports: ["127.0.0.1:2379:2379", "127.0.0.1:2378:2378"]
    volumes: ["n1:/var/lib/etcd"]
  n2:
    <<: *member
    command: [netcd, --name=n2, "--initial-advertise-peer-urls=http://n2:2380", "--advertise-client-urls=http://127.0.0.1:22379"]
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["n2:/var/lib/etcd"]
  n3:
    <<: *member
    command: [netcd, --name=n3, "--initial-advertise-peer-urls=http://n3:2380", "--advertise-client-urls=http://127.0.0.1:32379"]
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["n3:/var/lib/etcd"]

  prometheus:
    image: prom/prometheus:v3.5.0
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.external-url=http://127.0.0.1:9090
      - --web.user-assets=/etc/prometheus/docs
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/netcd.rules.yml:/etc/prometheus/netcd.rules.yml:ro
      - ../../docs/runbooks.md:/etc/prometheus/docs/runbooks.md:ro

  grafana:
    image: grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/netcd.json
    volumes:
      - ./datasource.yaml:/etc/grafana/provisioning/datasources/netcd.yaml:ro
      - ../monitoring/dashboard.json:/etc/grafana/netcd.json:ro

volumes:
  n1:
  n2:
  n3:
