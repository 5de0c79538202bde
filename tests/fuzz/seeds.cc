// fuzz-seeds DIR: writes what the fuzzers start from, made of the golden bytes, into DIR/frame,
// DIR/message and DIR/batch; and a session of each kind into DIR/zookeeper.
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>

#include "broker/zookeeper/wire.h"
#include "protocol/record_batch.h"
#include "tests/support/codecs/codecs.h"
#include "tests/support/codecs/golden_lines.h"
#include "tests/support/source_folder.h"

namespace kafka {
namespace {

namespace fs = std::filesystem;

constexpr size_t every = 4;  // golden lines are many and alike

void write(const fs::path& path, const Bytes& bytes) {
  std::ofstream(path, std::ios::binary)
      .write(reinterpret_cast<const char*>(bytes.data()),
             static_cast<std::streamsize>(bytes.size()));
}

void write_seeds(const fs::path& root) {
  std::map<std::string_view, size_t> index;
  for (size_t i = 0; i < all_codecs().size(); ++i) {
    index[all_codecs()[i].name] = i;
  }
  for (size_t i = 0; i < golden_lines().size(); i += every) {
    const GoldenLine& line = golden_lines()[i];
    const auto found = index.find(line.message);
    if (found == index.end()) {
      continue;
    }
    const std::string name = std::to_string(i);
    Bytes message = {static_cast<uint8_t>(found->second >> 8), static_cast<uint8_t>(found->second),
                     static_cast<uint8_t>(line.version)};
    message.insert(message.end(), line.body.begin(), line.body.end());
    write(root / "message" / name, message);
    if (line.message.ends_with("Request") && !line.header.empty()) {
      Bytes frame = line.header;
      frame.insert(frame.end(), line.body.begin(), line.body.end());
      write(root / "frame" / name, frame);
    }
  }
}

void write_zookeeper_seeds(const fs::path& folder) {
  using namespace zookeeper;
  int count = 0;
  const auto session = [&](Op op, const auto&... body) {
    Writer frames;
    frames.raw(frame_of(ConnectRequest{}));
    frames.raw(frame_of(RequestHeader{1, Op::GetChildren2}, ReadRequest{"/config/topics", true}));
    frames.raw(frame_of(RequestHeader{2, op}, body...));
    write(folder / std::to_string(++count), frames.take());
  };
  const std::string replicas = R"({"version":1,"partitions":{"0":[1],"1":[1]}})";
  for (const Op op : {Op::Exists, Op::GetData, Op::GetChildren, Op::GetAcl, Op::Delete, Op::Close}) {
    session(op, ReadRequest{"/brokers/topics/t", true});
  }
  session(Op::SetWatches, SetWatchesRequest{0, {"/controller"}, {"/a"}, {"/brokers"}});
  session(Op::Create, CreateRequest{"/brokers/topics/u", replicas, {Acl{}}});
  session(Op::Create2, CreateRequest{"/admin/delete_topics/t"});
  session(Op::Create, CreateRequest{"/config/topics/u", R"({"config":{"retention.ms":"1"}})"});
  session(Op::Create, CreateRequest{"/config/brokers/<default>", R"({"config":{"a":"1"}})"});
  session(Op::Create, CreateRequest{"/config/users/a%20b/clients/c", R"({"config":{"a":"1.5"}})"});
  session(Op::SetData, SetDataRequest{"/brokers/topics/t", replicas});
  session(Op::SetData, SetDataRequest{"/brokers/seqid"});
  session(Op::SetData,
          SetDataRequest{"/zookeeper/kraft/brokers",
                         R"({"version":1,"chroot":"/k","config":{},"generated_ids":0})"});
  write(folder / "ruok", {'r', 'u', 'o', 'k'});
}

void write_security_seeds(const fs::path& folder) {
  using namespace std::string_literals;
  // Version 2, and one key entry: a short EncryptedPrivateKeyInfo and one certificate.
  const std::string store = "\xFE\xED\xFE\xED\0\0\0\2\0\0\0\1\0\0\0\1\0\1a"s + std::string(8, '\0') +
                            "\0\0\0\x33\x30\x31\x30\3\6\1\x2A\4\x2A"s + std::string(42, 'k') +
                            "\0\0\0\1\0\5X.509\0\0\0\1c"s + std::string(20, 'h');
  const std::string claims = R"({"sub":"a","iat":1,"exp":9.5,"aud":["k"],"scope":["read"]})";
  const std::string keys = R"({"keys":[{"kty":"EC","crv":"P-256","x":"AA","y":"AA","use":"sig"},)"
                           R"({"kty":"RSA","alg":"RS256","kid":"k","e":"AQAB","n":")" +
                           std::string(344, 'z') + "\"}]}";
  int count = 0;
  for (const std::string& seed :
       {"\0\0user\0pencil"s, "\1n,a=user,n=user,r=abc,x=y\nc=biws,r=abcnonce,p="s + std::string(43, 'A') + "=",
        "\2a.B required x=\"y\\n\" z=1;"s, "\2S { /* c */ a.B optional; // d\n};"s, "\3" + store,
        "\4n,a=a,\1auth=Bearer eyJhbGciOiJub25lIn0.e30.\1x=y\1\1"s,
        "\5{\"alg\":\"none\"}\n" + claims + "\n",
        "\5{\"alg\":\"ES256\"}\n" + claims + "\n" + std::string(64, 's'), "\6" + keys}) {
    write(folder / std::to_string(++count), Bytes(seed.begin(), seed.end()));
  }
}

// The golden batches are too small for gzip's shortcut.
Bytes large_gzip_batch() {
  BatchBuilder builder({.codec = Codec::Gzip});
  for (int64_t i = 0; i < 400; ++i) {
    builder.add(i, std::nullopt, bytes_of(std::to_string(i * i * i)));
  }
  return builder.build();
}

}  // namespace
}  // namespace kafka

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fputs("usage: fuzz-seeds DIR\n", stderr);
    return 2;
  }
  const std::filesystem::path root = argv[1];
  for (const char* name : {"frame", "message", "batch", "zookeeper", "security", "schemas"}) {
    std::filesystem::create_directories(root / name);
  }
  kafka::write_seeds(root);
  kafka::write_zookeeper_seeds(root / "zookeeper");
  kafka::write_security_seeds(root / "security");
  std::filesystem::copy(source_folder() / "tests/fuzz/schemas", root / "schemas",
                        std::filesystem::copy_options::recursive |
                            std::filesystem::copy_options::overwrite_existing);
  kafka::write(root / "batch/large_gzip.bin", kafka::large_gzip_batch());
  const auto golden = source_folder() / "tests/golden/record_batches";
  for (const auto& entry : std::filesystem::directory_iterator(golden)) {
    std::filesystem::copy_file(entry.path(), root / "batch" / entry.path().filename(),
                               std::filesystem::copy_options::overwrite_existing);
  }
}
