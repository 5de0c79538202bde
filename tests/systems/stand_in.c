/* A stand-in for wsl.exe and docker.exe. It appends its name and its arguments, as Windows splits them, to
 * %CALLS%: a byte 0 behind each, and a line "end". A call that has the argument %FAILS% ends with status 1,
 * one that runs from-windows with 42 after it has copied its input to its output. */
#include <stdio.h>
#include <stdlib.h>
#include <wchar.h>
#include <windows.h>

int wmain(int count, wchar_t** words) {
  FILE* calls = _wfopen(_wgetenv(L"CALLS"), L"ab");
  const wchar_t* fails = _wgetenv(L"FAILS");
  int status = 0;
  for (int i = 0; i < count; ++i) {
    char text[4096];
    fwrite(text, 1, WideCharToMultiByte(CP_UTF8, 0, words[i], -1, text, sizeof text, NULL, NULL), calls);
    if (wcsstr(words[i], L"from-windows")) {
      status = 42;
    } else if (status == 0 && fails && wcscmp(words[i], fails) == 0) {
      status = 1;
    }
  }
  fputs("end\n", calls);
  for (int c; status == 42 && (c = getchar()) != EOF;) {
    putchar(c);
  }
  return status;
}
