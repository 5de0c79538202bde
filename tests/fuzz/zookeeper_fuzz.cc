// The bytes of a connection to port 2181. A closed connection is followed by a new one.
#include "broker/zookeeper/service.h"
#include "tests/fuzz/fuzz.h"

namespace kafka::zookeeper {
namespace {

MetadataImage image_with_a_topic() {
  MetadataImage image;
  const Uuid id{1, 1};
  require(image.apply(TopicRecord{"t", id}) &&
              image.apply(PartitionRecord{.partition_id = 0, .topic_id = id, .replicas = {1}}),
          "the records do not fit", "image");
  return image;
}

// Carries out the output, and lets every operation succeed. True if the connection stays open.
bool answered_once(Service& service, bool is_first_frame) {
  int answers = 0;
  int holds = 0;
  bool is_open = true;
  for (bool has_operation = true; has_operation;) {
    const Output output = service.take_output();
    for (const Action& action : output.actions) {
      require(is_open, "an action follows the close", "zookeeper");
      is_open = action.kind != Action::Kind::Close;
      holds += static_cast<int>(action.kind == Action::Kind::Hold) -
               static_cast<int>(action.kind == Action::Kind::Release);
      if (action.kind == Action::Kind::Send) {
        Reader in(action.bytes);
        require(std::cmp_equal(in.int32() + 4, action.bytes.size()), "a wrong length", "zookeeper");
        const auto header = read<ReplyHeader>(in);
        answers += static_cast<int>(is_first_frame || header.zxid != -1);
      }
    }
    has_operation = output.operation.has_value();
    if (has_operation) {
      service.on_done({}, {});
    }
  }
  require(holds == 0, "the connection stays on hold", "zookeeper");
  require(answers == 1 || (!is_open && answers == 0), "not one answer", "zookeeper");
  return is_open;
}

}  // namespace
}  // namespace kafka::zookeeper

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace kafka;
  using namespace kafka::zookeeper;
  static MetadataImage image = image_with_a_topic();
  static const BrokerConfig config =
      parse_broker_config(read_server_properties({{"dataDir", "/data"}})->controller)->config;
  image.set_position(1, 1);
  SeededRandom random(1);
  Service service(image, config, random, {1000, 2000}, {}, {});
  Reader in({data, size});
  for (uint64_t connection = 1; in.remaining() >= sizeof(int32_t);) {
    const int32_t length = in.int32();
    if (length < 0 || length > frame_bytes_max) {
      service.on_invalid_length(connection, length);
      service.take_output();
      service.on_disconnect(connection++);
      continue;
    }
    const auto frame = in.take(std::min(static_cast<size_t>(length), in.remaining()));
    const bool is_first = !service.serves(connection);
    is_first ? service.on_connect(connection, "peer", frame, {})
             : service.on_frame(connection, frame, {});
    connection += answered_once(service, is_first) ? 0 : 1;
  }
  return 0;
}
