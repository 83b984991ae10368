// Linked into the native builds for x64 and run before their main. The .NET runtime refuses older processors as well, but by an abort
// with a core dump; this says what to do.
#include <cpuid.h>
#include <string.h>
#include <unistd.h>

static void refuse(const char *message)
{
    _exit(write(STDERR_FILENO, message, strlen(message)) < 0 ? 2 : 1);
}

// Reads a feature bit directly: clang 14's __builtin_cpu_supports knows neither LZCNT nor MOVBE.
static int has_in_ecx(unsigned int leaf, unsigned int bit)
{
    unsigned int eax, ebx, ecx, edx;
    return __get_cpuid(leaf, &eax, &ebx, &ecx, &edx) && (ecx & bit) != 0;
}

__attribute__((constructor)) static void require_instructions(void)
{
    if (!has_in_ecx(1, bit_SSE4_2) || !has_in_ecx(1, bit_POPCNT))
    {
        refuse("netcd: this processor lacks SSE4.2 or POPCNT, which every build of netcd needs. "
               "In a virtual machine, choose the CPU model host.\n");
    }

#ifdef NEEDS_X86_64_V3
    __builtin_cpu_init();
    if (!__builtin_cpu_supports("avx2") || !__builtin_cpu_supports("bmi2") || !__builtin_cpu_supports("fma")
        || !has_in_ecx(0x80000001, bit_LZCNT) || !has_in_ecx(1, bit_MOVBE))
    {
        refuse("netcd: this processor lacks AVX2, BMI2, FMA, LZCNT or MOVBE, which this build of netcd needs. "
               "Install the build named linux-x64-baseline, which does without them.\n");
    }
#endif
}
