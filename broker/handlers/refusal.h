// Refusing a request as a whole, before its handler runs.
#pragma once

#include "broker/io/request.h"
#include "protocol/result.h"

namespace kafka {

class Node;

// Checks the permissions that the whole request needs on the cluster, its transactional id and its
// group (core/security/api_rights.h). If it returns false, it has already sent the refusal.
bool authorize_request(Node& node, const Request& request);

// Responds with this error in every error field of the API. For Produce, it closes the connection
// instead.
void refuse_request(Node& node, const Request& request, const Error& error);

}  // namespace kafka
