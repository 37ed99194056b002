# at '/config/receivers/1/match': additional properties 'owner' not allowed
config: {receivers: [{name: a, type: slack}, {name: b, type: slack, match: {owner: [Tax]}}]}
