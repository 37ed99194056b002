package oraclesim

import (
	"vault-plugin-secrets-oracle-financials/oraclesim/domain"
	"vault-plugin-secrets-oracle-financials/oraclesim/fault"
	"vault-plugin-secrets-oracle-financials/oraclesim/fusion"
	"vault-plugin-secrets-oracle-financials/oraclesim/journal"
	"vault-plugin-secrets-oracle-financials/oraclesim/pod"
	"vault-plugin-secrets-oracle-financials/oraclesim/policy"
	"vault-plugin-secrets-oracle-financials/oraclesim/switches"
	"vault-plugin-secrets-oracle-financials/oraclesim/users"
)

// Aliases for the types of the subpackages, so that tests need to import only this package.

type (
	// Pod is one Fusion pod with its identity domain.
	Pod = pod.Pod
	// Switches selects how the simulator behaves where the behaviour of a real pod is unknown.
	Switches = switches.Switches
	// Fault is a failure to inject.
	Fault = fault.Fault
	// Request is a logged request to the pod or its domain.
	Request = journal.Request
	// Resource is one REST resource of the pod.
	Resource = fusion.Resource

	// User is an account to create.
	User = users.User
	// State describes a user.
	State = users.State
	// Login is a logged login with a password.
	Login = users.Login
	// BearerRequest is a request with an access token for the pod.
	BearerRequest = users.BearerRequest
	// PasswordChange is a logged change of a user's password.
	PasswordChange = users.PasswordChange
	// Role is a user's role as shown by SCIM.
	Role = users.Role

	// Client is an application that administers the domain.
	Client = domain.Client
	// ClientState describes a client.
	ClientState = domain.ClientState
	// Application is an application that gets tokens for users with signed assertions.
	Application = domain.Application
	// ApplicationState describes an application.
	ApplicationState = domain.ApplicationState
	// CertificateState describes a certificate.
	CertificateState = domain.CertificateState
	// UserToken is an access token for the pod.
	UserToken = domain.UserToken
	// DomainRules holds the domain's additional password rules.
	DomainRules = policy.DomainRules
)

// Types of the constants below.

type (
	// FaultKind is one way in which a pod fails.
	FaultKind = fault.Kind
	// Module is a Fusion product whose resources share a privilege.
	Module = users.Module
	// Access is a user's level of access to a module.
	Access = users.Access
	// Reason is the outcome of a login.
	Reason = users.Reason
	// BearerReason is the outcome of authentication with an access token.
	BearerReason = users.BearerReason
	// Right is a permission of a client.
	Right = domain.Right
	// AppRole is an administrator role of a client.
	AppRole = domain.AppRole
	// Firewall is how Oracle's firewall answers.
	Firewall = switches.Firewall
	// PasswordPolicy is a level of password complexity.
	PasswordPolicy = switches.PasswordPolicy
	// BodyForm is the body format of an error response.
	BodyForm = switches.BodyForm
	// Maintenance is how a pod in maintenance answers.
	Maintenance = switches.Maintenance
	// LocationAccess selects the response to a caller whose IP address is not allowed.
	LocationAccess = switches.LocationAccess
	// Audience selects the audience that assertions must have.
	Audience = switches.Audience
	// ErrorForm is how the domain refuses an assertion.
	ErrorForm = switches.ErrorForm
)

// Kinds of a [Fault].
const (
	FaultStatus          = fault.Status
	FaultSSOPage         = fault.SSOPage
	FaultMaintenancePage = fault.MaintenancePage
	FaultRedirect        = fault.Redirect
	FaultTruncated       = fault.Truncated
	FaultHuge            = fault.Huge
	FaultSlow            = fault.Slow
	FaultHang            = fault.Hang
	FaultReset           = fault.Reset
	FaultLostReply       = fault.LostReply
	FaultLate            = fault.Late
	FaultDrop            = fault.Drop
)

// Modules, access levels and roles of a [User].
const (
	GeneralLedger     = users.GeneralLedger
	Payables          = users.Payables
	Receivables       = users.Receivables
	FixedAssets       = users.FixedAssets
	CashManagement    = users.CashManagement
	ProjectAccounting = users.ProjectAccounting
	Procurement       = users.Procurement
	Common            = users.Common

	AccessGranted = users.AccessGranted
	AccessDenied  = users.AccessDenied
	AccessNoData  = users.AccessNoData

	RoleFinancialIntegrationSpecialist = users.RoleFinancialIntegrationSpecialist
	RoleITSecurityManager              = users.RoleITSecurityManager
)

// Outcomes of a [Login] and a [BearerRequest].
const (
	ReasonAccepted            = users.ReasonAccepted
	ReasonWrongPassword       = users.ReasonWrongPassword
	ReasonLocked              = users.ReasonLocked
	ReasonLockLag             = users.ReasonLockLag
	ReasonExpired             = users.ReasonExpired
	ReasonDisabled            = users.ReasonDisabled
	ReasonFederated           = users.ReasonFederated
	ReasonMustChange          = users.ReasonMustChange
	ReasonPasswordLoginsEnded = users.ReasonPasswordLoginsEnded

	BearerAccepted          = users.BearerAccepted
	BearerForeign           = users.BearerForeign
	BearerWrongAudience     = users.BearerWrongAudience
	BearerExpired           = users.BearerExpired
	BearerRevoked           = users.BearerRevoked
	BearerClientCredentials = users.BearerClientCredentials
	BearerUnknownUser       = users.BearerUnknownUser
	BearerDisabled          = users.BearerDisabled
	BearerLocked            = users.BearerLocked
)

// Rights and app roles of a [Client].
const (
	RightReadUsers          = domain.RightReadUsers
	RightChangePasswords    = domain.RightChangePasswords
	RightChangeState        = domain.RightChangeState
	RightManageCertificates = domain.RightManageCertificates

	AppRoleUserAdministrator     = domain.AppRoleUserAdministrator
	AppRoleSecurityAdministrator = domain.AppRoleSecurityAdministrator
	AppRoleDomainAdministrator   = domain.AppRoleDomainAdministrator
)

// Values for the fields of [Switches].
const (
	NeverExpires         = switches.NeverExpires
	DefaultLockThreshold = switches.DefaultLockThreshold

	PolicySimple      = switches.PolicySimple
	PolicyComplex     = switches.PolicyComplex
	PolicyVeryComplex = switches.PolicyVeryComplex
	PolicyCustom      = switches.PolicyCustom

	BodyEmpty = switches.BodyEmpty
	BodyADF   = switches.BodyADF
	BodyPlain = switches.BodyPlain
	BodyHTML  = switches.BodyHTML

	MaintenanceOff         = switches.MaintenanceOff
	MaintenanceUnavailable = switches.MaintenanceUnavailable
	MaintenancePage        = switches.MaintenancePage
	MaintenanceRedirect    = switches.MaintenanceRedirect

	LocationOff          = switches.LocationOff
	LocationUnauthorized = switches.LocationUnauthorized
	LocationForbidden    = switches.LocationForbidden

	FirewallOff  = switches.FirewallOff
	FirewallText = switches.FirewallText
	FirewallHTML = switches.FirewallHTML

	AudienceDomain  = switches.AudienceDomain
	AudienceGeneric = switches.AudienceGeneric

	ErrorFormBare = switches.ErrorFormBare
)

// ErrUnknownUser is returned, wrapped, if a user does not exist.
var ErrUnknownUser = users.ErrUnknownUser

// Rights returns all rights that a client of the identity domain can have.
func Rights() []Right { return domain.Rights() }

// BearerReasons returns all values of BearerReason.
func BearerReasons() []BearerReason { return users.BearerReasons() }
