# at '/config/heartbeat_url_file': 'https://example.com/ping' does not match pattern '^/'
config: {heartbeat_url_file: "https://example.com/ping"}
