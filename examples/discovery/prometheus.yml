scrape_configs:
  - job_name: containers
    scrape_interval: 5s
    http_sd_configs:
      - url: http://127.0.0.1:7941/discovery/prometheus?network=site
        authorization: {credentials_file: weft-token}
        refresh_interval: 5s
    relabel_configs:
      - {action: labelmap, regex: "__meta_weft_(host|endpoint)"}
