# Makes kraftlab.1 from the installed table of commands and kraftlab.1.in, which are its arguments.
function roff(text) {
  gsub(/\.\/lab/, "kraftlab", text)
  gsub(/-/, "\\-", text)
  return text
}

# A line of the help has the command in its first 30 columns, which are empty in a second line.
NR == FNR && $1 == "help" && /^ / {
  command = substr($0, 11, 30)
  text = substr($0, 41)
  sub(/ +$/, "", command)
  sub(/^ +/, "", text)
  if (command != "") commands = commands ".TP\n.B " roff(command) "\n"
  commands = commands roff(text) "\n"
}
NR == FNR { next }
$0 == "@COMMANDS@" { printf "%s", commands; next }
{ sub(/@VERSION@/, version); print }
