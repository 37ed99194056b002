// Package browser holds what the agent's status page promises to people with a real browser: that it opens in Chromium
// without a fault, works by keyboard, on a phone, on paper and in both colour schemes, is accessible, and shows hostile
// text as text. It has tests only, in a module of its own, so that the browser's library can't change the versions of
// what we ship.
//
// scripts/tool.sh knows where Chromium and axe-core come from. Pictures of
// every page are left in the folder that SCREENSHOTS names.
// With SOAK=1, every page is tested in every look and at every width.
package browser
