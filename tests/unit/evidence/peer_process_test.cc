// The program at the other end of a connection: this one, or nobody.
#include "broker/evidence/peer_process.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "broker/evidence/process_order.h"

#include <utility>

namespace kafka::evidence {
namespace {

uint16_t local_port(int socket) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  EXPECT_EQ(getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size), 0);
  return ntohs(address.sin_port);
}

class PeerProcessTest : public testing::Test {
 protected:
  PeerProcessTest()
      : listener_(socket(AF_INET, SOCK_STREAM, 0)), client_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(listen(listener_, 1), 0);
    address.sin_port = htons(local_port(listener_));
    EXPECT_EQ(connect(client_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    ends_ = {"127.0.0.1", local_port(client_), "127.0.0.1", local_port(listener_)};
  }
  ~PeerProcessTest() override {
    close(client_);
    close(listener_);
  }

  int listener_;
  int client_;
  ConnectionEnds ends_;
};

TEST_F(PeerProcessTest, IsFoundByTheSocketThatItHas) {
  const uint32_t socket = socket_of_peer(ends_);
  ASSERT_NE(socket, 0u);
  EXPECT_TRUE(owns_socket(getpid(), socket));
  EXPECT_FALSE(owns_socket(getppid(), socket));
}

void open_many_descriptors(int original) {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
  for (int i = 0; i < 3000; ++i) {
    ASSERT_GE(dup(original), 0);
  }
}

TEST_F(PeerProcessTest, OurOwnProgramIsFoundBehindAnyNumberOfDescriptors) {
  const auto search = [this] {
    open_many_descriptors(listener_);
    close(std::exchange(client_, dup(client_)));
    _exit(!HasFailure() && processes_of_peers({&ends_, 1}).at(0).id == getpid() ? 0 : 1);
  };
  EXPECT_EXIT(search(), testing::ExitedWithCode(0), "");
}

// As under ./lab up, the searching process has a session of its own, and so knows no programs.
TEST_F(PeerProcessTest, AnOlderProgramIsFoundBehindAnyNumberOfDescriptors) {
  const auto search = [this] {
    setsid();
    close(client_);
    open_many_descriptors(listener_);
    _exit(!HasFailure() && processes_of_peers({&ends_, 1}).at(0).id == getppid() ? 0 : 1);
  };
  EXPECT_EXIT(search(), testing::ExitedWithCode(0), "");
}

TEST_F(PeerProcessTest, IsUnknownOnAnotherComputer) {
  ends_.peer_host = "192.0.2.1";
  EXPECT_EQ(processes_of_peers({&ends_, 1}).at(0), PeerProcess{});
  ends_.peer_host = "a name";
  EXPECT_EQ(processes_of_peers({&ends_, 1}).at(0), PeerProcess{});
}

TEST(ProcessOrder, TheNewestComesFirstAlsoWhenIdsHaveBegunAgain) {
  using Ids = std::vector<pid_t>;
  EXPECT_EQ(newest_first({1, 618, 847, 31000, 32000}, 32005), (Ids{32000, 31000, 847, 618, 1}));
  EXPECT_EQ(newest_first({1, 618, 847, 31000, 32000}, 847), (Ids{847, 618, 1, 32000, 31000}));
  EXPECT_EQ(newest_first({1, 618, 847}, 0), (Ids{847, 618, 1})) << "the last id is not known";
}

}  // namespace
}  // namespace kafka::evidence
