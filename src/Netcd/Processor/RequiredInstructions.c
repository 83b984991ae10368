// Linked into the native build for x86-64-v3 and run before its main. The .NET runtime refuses older processors as well, but
// by an abort with a core dump; this names the file to install instead.
#include <cpuid.h>
#include <unistd.h>

// Reads a feature bit directly: clang 14's __builtin_cpu_supports knows neither LZCNT nor MOVBE.
static int has_in_ecx(unsigned int leaf, unsigned int bit)
{
    unsigned int eax, ebx, ecx, edx;
    return __get_cpuid(leaf, &eax, &ebx, &ecx, &edx) && (ecx & bit) != 0;
}

__attribute__((constructor)) static void require_instructions(void)
{
    static const char message[] =
        "netcd: this processor lacks AVX2, BMI2, FMA, LZCNT or MOVBE, which this build of netcd needs. "
        "Install the build named linux-x64-baseline, which does without them.\n";

    __builtin_cpu_init();
    if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi2") && __builtin_cpu_supports("fma")
        && has_in_ecx(0x80000001, bit_LZCNT) && has_in_ecx(1, bit_MOVBE))
    {
        return;
    }

    if (write(STDERR_FILENO, message, sizeof message - 1) < 0)
    {
        _exit(2); // Nobody reads it.
    }

    _exit(1);
}
