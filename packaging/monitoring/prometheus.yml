# Scrapes three members at their --listen-metrics-urls.
global:
  scrape_interval: 15s
rule_files:
- netcd.rules.yml
scrape_configs:
- job_name: netcd
  static_configs:
  - targets: ["10.0.0.1:2381", "10.0.0.2:2381", "10.0.0.3:2381"]
