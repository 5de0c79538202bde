#include "broker/io/event_loop.h"

#include <gtest/gtest.h>
#include <sys/eventfd.h>

#include <csignal>
#include <memory>

namespace kafka {
namespace {

struct RaisingHandler : ReadyHandler {
  void on_readable() override {
    ++calls;
    std::raise(SIGUSR1);
  }
  void on_writable() override {}
  int calls = 0;
};

// Both descriptors are ready, so the signal arrives just before the second one's event.
TEST(EventLoop, AWatchThatASignalDestroysGetsNoEvent) {
  AsioLoop loop;
  RaisingHandler handler;
  std::unique_ptr<Watch> first = loop.watch(::eventfd(1, EFD_CLOEXEC), handler);
  std::unique_ptr<Watch> second = loop.watch(::eventfd(1, EFD_CLOEXEC), handler);
  loop.on_signals({SIGUSR1}, [&](int /*signal*/) {
    first.reset();
    second.reset();
    loop.stop();
  });
  first->await_readable();
  second->await_readable();
  loop.run();
  EXPECT_EQ(handler.calls, 1);
}

}  // namespace
}  // namespace kafka
