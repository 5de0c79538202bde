// Which file of the page an address gets.
#include "labs/console/server/page_files.h"

#include <gtest/gtest.h>

#include "tests/unit/labs/folder_fixture.h"

namespace kraftlab::console {
namespace {

class ConsolePageFiles : public FolderTest {
 protected:
  ConsolePageFiles() {
    write("index.html", "<title>page</title>");
    write("app.mjs", "code");
    write("notes.txt", "not for browsers");
  }
  Answer open(const std::string& target) const {
    Request request{.method = "GET"};
    read_target(target, request);
    return PageFiles(folder_).answer(request);
  }
};

TEST_F(ConsolePageFiles, EveryPlaceIsTheSamePage) {
  for (const char* place : {"/", "/cluster", "/t/orders.js/0/142", "/groups/billing.v2", "/runs",
                            "/run/01-7.mjs", "/labs", "/lab/01", "/notes/manual/labs.md"}) {
    const Answer answer = open(place);
    EXPECT_EQ(answer.status, 200) << place;
    EXPECT_EQ(answer.body, "<title>page</title>") << place;
    EXPECT_EQ(answer.type, "text/html; charset=utf-8") << place;
  }
}

TEST_F(ConsolePageFiles, AnUnknownPlaceIsNotFound) {
  for (const char* place : {"/any", "/labs/01", "/lab", "/run", "/cluster/1", "/t/a/0/1/more",
                            "/notes"}) {
    EXPECT_EQ(open(place).status, 404) << place;
  }
}

TEST_F(ConsolePageFiles, AnEscapedSlashDoesNotLeaveTheFolder) {
  EXPECT_THROW(open("/..%2F" + folder_.filename().string() + "%2Fapp.mjs"), Refusal);
}

TEST_F(ConsolePageFiles, AFileHasItsType) {
  EXPECT_EQ(open("/app.mjs").body, "code");
  EXPECT_EQ(open("/app.mjs").type, "text/javascript; charset=utf-8");
}

TEST_F(ConsolePageFiles, WhatIsNoPartOfThePageIsRefused) {
  for (const char* target : {"/missing.mjs", "/notes.txt", "/lib/missing.css"}) {
    EXPECT_THROW(open(target), Refusal) << target;
  }
}

}  // namespace
}  // namespace kraftlab::console
