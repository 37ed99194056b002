package account

import (
	"fmt"
	"slices"

	"vault-plugin-secrets-oracle-financials/oracle"
)

// This file describes Oracle's responses in the words that records store. Package wording builds its advice around them.

// These HTTP status codes are declared here because this package may not import net/http.
const (
	statusOK        = 200
	statusForbidden = 403
)

// These are fixed parts of the texts that SurveyFailureText returns. A Record stores only the text, so package wording searches it for these parts
// to choose its advice.
const (
	PublicProbePrefix = "the probe "                             // begins the text about a probe that may need no login
	LacksItemsSuffix  = ", instead of JSON with the array items" // ends the text about a 200 without a collection
)

// AnswerText formats the HTTP status and the detail of Oracle's answer. Either may be absent.
func AnswerText(answer oracle.Answer) string {
	if answer.HTTPStatus == 0 {
		return answer.Detail
	}
	text := fmt.Sprintf("HTTP %d", answer.HTTPStatus)
	if answer.Detail != "" {
		text += ": " + answer.Detail
	}
	return text
}

// SurveyFailureText describes the answer that ended a survey. It names the requested resource if the problem may be specific to it.
func SurveyFailureText(f oracle.SurveyResult) string {
	answer := f.Cause
	collection, described := oracle.AuthenticatedProbeFor(f.CauseProbe)
	switch text := AnswerText(answer); {
	case f.CauseProbe == "" || answer.Delivery == oracle.NotSent:
		return text
	case answer.HTTPStatus == statusOK && oracle.MayBePublic(f.CauseProbe), answer.Outcome == oracle.NotFound && described:
		return PublicProbePrefix + f.CauseProbe + " may be public and proves no login, unlike the collection " + collection
	case answer.HTTPStatus == statusOK && answer.Outcome != oracle.Timeout:
		return text + ", for " + oracle.ProbePath(f.CauseProbe) + LacksItemsSuffix
	case answer.Outcome == oracle.NotFound:
		return text + ", for " + notFoundPathsText(f)
	case answer.HTTPStatus == statusForbidden && answer.Detail == "", answer.Outcome == oracle.Blocked:
		return text + ", for " + ResourceText(f.CauseProbe)
	case answer.Outcome == oracle.Timeout || answer.Outcome == "":
		return text + ", for the resource " + oracle.ResourceName(f.CauseProbe)
	default:
		return text
	}
}

// notFoundPathsText names the first and the last of the resources that a survey has not found.
func notFoundPathsText(f oracle.SurveyResult) string {
	exists := func(module oracle.Finding) bool { return module.Result != oracle.Missing }
	if len(f.Modules) == 0 || f.Modules[0].Probe == f.CauseProbe || slices.ContainsFunc(f.Modules, exists) {
		return oracle.ProbePath(f.CauseProbe)
	}
	return oracle.ProbePath(f.Modules[0].Probe) + " and all others up to " + oracle.ProbePath(f.CauseProbe)
}

// ResourceText names a probe's resource and, if it is known, the privilege that opens it.
func ResourceText(probe string) string {
	name := oracle.ResourceName(probe)
	if privilege := oracle.Privilege(name); privilege != "" {
		return "the resource " + name + ", which needs " + privilege
	}
	return "the resource " + name
}
