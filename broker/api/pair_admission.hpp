#pragma once
// PairAdmission: what the server does at this moment with new connections of a pair listener.
// Clients try another broker after a closed connection, but Java clients stop for good at a failed
// TLS handshake or login. So only the primary reports such failures.

namespace sealane::broker {

struct PairAdmission {
    bool shakes_hands = true;  // false: it closes them before the TLS handshake, and open ones too
    bool reports_failed_logins = false;
    bool opens_second_addresses = false;
};

}  // namespace sealane::broker
