# A cluster without volumes.
persistence:
  enabled: false
