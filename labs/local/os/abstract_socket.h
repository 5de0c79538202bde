// Unix sockets with a name but no file. So they work whatever the file system is, and end with their
// process. Having no permissions, they are kept to one user here: each side checks who the other is.
//
// Each function returns a descriptor, or -1 with errno. `type` is SOCK_STREAM or SOCK_SEQPACKET.
#pragma once

#include <string_view>

namespace kraftlab {

int listen_abstract(std::string_view name, int type);
int connect_abstract(std::string_view name, int type);

// Accepts a connection, but closes it unless the peer is this program's user or root.
int accept_own_user(int listener);

}  // namespace kraftlab
