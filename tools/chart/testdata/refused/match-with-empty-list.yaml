# at '/config/receivers/1/match/owners': minItems
config: {receivers: [{name: a, type: slack}, {name: b, type: slack, match: {owners: []}}]}
