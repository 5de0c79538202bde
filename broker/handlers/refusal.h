// Refusing a request as a whole, before its handler runs.
#pragma once

#include "broker/io/request.h"
#include "protocol/result.h"

namespace kafka {

class Node;

// Checks the rights that the whole request needs: on the cluster, on its transactional id, on its
// group (core/security/api_rights.h). False: it has been answered.
bool authorize_request(Node& node, const Request& request);

// Answers with this error in every place that the API has for one. It knows all APIs but Produce,
// whose connection it closes.
void refuse_request(Node& node, const Request& request, const Error& error);

}  // namespace kafka
