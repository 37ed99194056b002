// Package tokens manages signers and their keys, and gets access tokens within the rate limits of an identity domain.
package tokens
