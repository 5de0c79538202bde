// Addresses as browsers send them.
#include "labs/console/server/http.h"

#include <gtest/gtest.h>

namespace kraftlab::console {
namespace {

using Parts = std::vector<std::string>;

Request read(const std::string& target) {
  Request request;
  web::read_target(target, request);
  return request;
}

int refusal_of(const std::string& target) {
  try {
    read(target);
    return 0;
  } catch (const Refusal& refusal) {
    return refusal.status();
  }
}

TEST(ConsoleHttp, TheAddressIsDecodedPartByPart) {
  EXPECT_EQ(read("/").path, Parts{});
  EXPECT_EQ(read("/api/topics/a%2Fb%20c+d").path, (Parts{"api", "topics", "a/b c+d"}));
  const Request request = read("/t?contains=a+b%26c&path=&isolation");
  EXPECT_EQ(request.path, Parts{"t"});
  EXPECT_EQ(request.parameter("contains"), "a b&c");
  EXPECT_TRUE(request.query.contains("isolation"));
  EXPECT_EQ(request.parameter("missing"), "");
}

TEST(ConsoleHttp, CharactersThatBrowsersDoNotEscapeAreAccepted) {
  const Request request = read("/t/a|b^/?path=items[0]&equals={\"é\":`#`}&sum=1%2B1=2&");
  EXPECT_EQ(request.path, (Parts{"t", "a|b^"}));
  EXPECT_EQ(request.query,
            (Query{{"path", "items[0]"}, {"equals", "{\"é\":`#`}"}, {"sum", "1+1=2"}}));
}

TEST(ConsoleHttp, AnAddressCannotLeaveTheFolderOfThePage) {
  for (const char* target : {"/../secret", "/%2e%2e/secret", "/a/./b", "/a%00b", "secret", "",
                             "http://127.0.0.1/", "/%4", "/%zz", "/./a", "/./", "/a?b=%"}) {
    EXPECT_EQ(refusal_of(target), 400) << target;
  }
  std::string deep;
  for (int i = 0; i < 17; ++i) {
    deep += "/a";
  }
  EXPECT_EQ(refusal_of(deep), 400);
}

TEST(ConsoleHttp, NumbersHaveTheirLimits) {
  const Request request = read("/api/topics/a/records/7?limit=50&from=x&to=9999999999999999999");
  EXPECT_EQ(number_in(request, "limit", 10, 1, 500), 50);
  EXPECT_EQ(number_in(request, "absent", 10, 1, 500), 10);
  EXPECT_EQ(number_at(request, 4, 100), 7);
  EXPECT_THROW(number_in(request, "limit", 10, 1, 49), Refusal);
  EXPECT_THROW(number_in(request, "from", 10, 0, 500), Refusal);
  EXPECT_THROW(number_in(request, "to", 10, 0, INT64_MAX), Refusal);
  EXPECT_THROW(number_at(request, 3, 100), Refusal);
}

TEST(ConsoleHttp, ARefusalSaysWhatToDo) {
  const Answer answer = answer_of(Refusal(404, "there is no topic \"a\xff\"", "create it"));
  EXPECT_EQ(answer.status, 404);
  EXPECT_EQ(json::parse(answer.body),
            (json{{"error", "there is no topic \"a\xEF\xBF\xBD\""}, {"next", "create it"}}));
}

TEST(ConsoleHttp, ARefusalWithAnErrorOfKafkaHasItsCode) {
  const Answer answer = answer_of(Refusal(503, "any words", Advice{}, "NOT_COORDINATOR"));
  EXPECT_EQ(json::parse(answer.body)["code"], "NOT_COORDINATOR");
}

TEST(ConsoleHttp, ABodyThatIsNoObjectIsRefused) {
  EXPECT_EQ(object_in({.body = R"({"name":"a"})"})["name"], "a");
  for (const char* body : {"", "[]", "{", "7"}) {
    EXPECT_THROW(object_in({.body = body}), Refusal) << body;
  }
}

TEST(ConsoleHttp, ABodyHasAtMostAThousandLevels) {
  const auto nested = [](size_t levels) {
    return Request{.body = R"({"a":"\"]\\","b":)" + std::string(levels - 1, '[') + R"("[{")" +
                           std::string(levels - 1, ']') + R"(,"c":[]})"};
  };
  EXPECT_EQ(object_in(nested(1000)).dump(), nested(1000).body);
  EXPECT_THROW(object_in(nested(1001)), Refusal);
  EXPECT_THROW(object_in(nested(200'000)), Refusal);
}

}  // namespace
}  // namespace kraftlab::console
