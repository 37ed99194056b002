heartbeat_url: https://example.com/ping/CANARY
heartbeat_url_file: https://example.com/ping/CANARY
