global:
  scrape_interval: 5s
rule_files:
- netcd.rules.yml
scrape_configs:
- job_name: netcd
  static_configs:
  - targets: ["n1:2381", "n2:2381", "n3:2381"]
