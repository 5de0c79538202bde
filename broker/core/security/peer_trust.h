// Whether a peer's certificate is trusted: OpenSSL builds and checks the chain, and this file
// corrects its verdict where Java has another.
//
//                                   Java                          OpenSSL
//   a certificate in the store      is trusted as it is           must be valid and unexpired
//   a CA in the store, version 3    must say CA:TRUE              may only have keyCertSign
//   a CA with its holder's subject  is found                      is not: "self-signed"
//   two CAs with one subject        both count                    the first hides the second
//   the holder's key usage          needs digitalSignature        also takes keyAgreement
//   extended key usage              the holder's; "any" will do   the whole chain's
//   an empty subject                needs critical other names    passes
//   weakest signature and key       SHA-1, RSA 1024               SHA-224, RSA 2048
#pragma once

#include <vector>

#include "broker/core/security/certificate.h"

struct ssl_ctx_st;

namespace kafka {

// Makes the context trust each of these certificates, even if it is not a root.
void use_trust(ssl_ctx_st& context, const std::vector<Certificate>& trusted);

// Makes the context trust the system's certificate authorities, which sign nothing weak.
void use_system_trust(ssl_ctx_st& context);

}  // namespace kafka
