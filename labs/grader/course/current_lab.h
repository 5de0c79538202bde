// The current lab: the one that a command means when it names none.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "labs/grader/course/catalog.h"
#include "labs/local/os/places.h"

namespace kraftlab {

// The lab whose folder the shell is in; else, of the begun labs, the one that was last named in a
// command or had a file saved. None: no lab is begun.
std::optional<LabFiles> current_lab(const Places& places, const std::vector<LabFiles>& catalog);

Result<> note_current_lab(const Places& places, const LabFiles& lab);

}  // namespace kraftlab
