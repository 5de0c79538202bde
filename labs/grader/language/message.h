// Message: text for a learner, kept as a message id and its arguments until it is shown. So one
// finding gives English for JSON, and the learner's language for the terminal (language.h).
//
//   msg("frame {}: {}", frame, msg("no answer"))   an argument is a number, a string or a message
//   msg("call {}", terms::flush)                   or a term, which each client spells its own way
//   plural("{} record", "{} records", n)           the first argument chooses the form
//   counting("at most {} members", Count{n})       one form in English, several in a translation
//   msgid("the topic exists")                      only marks a constant, such as a rule's sentence
//
// xgettext finds messages by these four names, so an id is always a string literal. A string does
// not convert to a Message: text that has no translation says so with verbatim().
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/grader/language/client.h"
#include "labs/local/os/msgid.h"

namespace kraftlab {

// The number of a request in its run, counted from 1, or 0 for no request. A message remembers the
// frames that it names, so that the replay of the run can mark exactly those.
struct Frame {
  uint64_t number = 0;
  constexpr operator uint64_t() const { return number; }
};

// The argument that chooses a message's plural form.
struct Count {
  explicit Count(std::integral auto number) : value(static_cast<uint64_t>(number)) {}
  uint64_t value;
};

class Message {
 public:
  // Returns the translated text for a message id, as ngettext() does. `plural_id` is null if the
  // message has no count.
  using Lookup = std::function<std::string(const char* id, const char* plural_id, uint64_t count)>;

  Message() = default;
  Message(const char* id, const char* plural_id, std::initializer_list<Message> arguments);
  // With a null `id`, the message is the concatenation of its arguments.
  Message(const char* id, std::vector<Message> arguments);
  explicit Message(std::string_view text);
  explicit Message(Count count);
  explicit Message(Frame frame) : text_(std::to_string(frame.number)), frame_(frame) {}
  explicit Message(const Term& term) : text_(term.usual), term_(&term) {}
  explicit Message(std::integral auto number) : text_(std::to_string(number)) {}

  bool empty() const { return id_ == nullptr && text_.empty() && arguments_.empty(); }
  std::string english() const;
  // Returns the translated text, with `frame_mark` before and after each frame number.
  std::string text(const Lookup& lookup, std::string_view frame_mark = {}) const;
  std::vector<uint64_t> frames() const;
  // Replaces the message's terms with this client's names for them. Returns the terms whose text
  // has changed.
  std::vector<const Term*> spell_for(Client client);
  // Marks this message as advice that reveals how to solve a step. steps.toml refers to the advice
  // by `id`.
  Message as_lesson(std::string_view id) &&;
  // Returns whether this message or one of its arguments is marked by as_lesson(id).
  bool has_lesson(std::string_view id) const;

 private:
  const char* id_ = nullptr;  // Without an id, the message is `text_` followed by its arguments.
  const char* plural_id_ = nullptr;
  std::vector<Message> arguments_;
  std::string text_;
  std::optional<uint64_t> count_;
  Frame frame_;
  const Term* term_ = nullptr;
  std::string_view lesson_;  // The id given to as_lesson(), which must be a string literal.
};

// A message id with one {} for each argument; any other does not compile.
template <size_t Arguments>
struct MessageId {
  consteval MessageId(const char* literal) : text(literal) {
    size_t placeholders = 0;
    for (const char* at = literal; *at != '\0'; ++at) {
      placeholders += at[0] == '{' && at[1] == '}' ? 1 : 0;
    }
    if (placeholders != Arguments) {
      throw "a message needs one {} for each argument";
    }
  }
  const char* text;
};

template <class... Args>
Message msg(MessageId<sizeof...(Args)> id, const Args&... arguments) {
  return {id.text, nullptr, {Message(arguments)...}};
}

template <class... Args>
Message plural(MessageId<1 + sizeof...(Args)> one, MessageId<1 + sizeof...(Args)> many,
               std::integral auto count, const Args&... arguments) {
  return {one.text, many.text, {Message(Count(count)), Message(arguments)...}};
}

template <class... Args>
Message counting(MessageId<sizeof...(Args)> id, const Args&... arguments) {
  static_assert((std::same_as<Args, Count> + ...) == 1, "one argument is the Count");
  return {id.text, id.text, {Message(arguments)...}};
}

inline Message verbatim(std::string_view text) {
  return Message(text);
}

// Joins the parts that are not empty, with the separator between them.
Message joined(const std::vector<Message>& parts, const Message& separator);
Message joined(const std::vector<Message>& parts, std::string_view separator);

}  // namespace kraftlab
