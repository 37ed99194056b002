package e2etest

import "time"

// AnswerLimit is the time within which the engine promises to answer every request, whatever Oracle does.
const AnswerLimit = 45 * time.Second

// DueLimit is the shortest check period, one minute, plus a margin for a busy machine.
const DueLimit = 140 * time.Second
