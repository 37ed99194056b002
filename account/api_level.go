package account

// APILevel is the number that the engine sends as api_level, and the lowest that the agent accepts. Versions cannot serve for that,
// because those of untagged builds have no order. Raise it when the agent begins to depend on a new field or behaviour of the engine.
const APILevel = 4
