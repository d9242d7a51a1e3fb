using Egregore.Client.Environments;
using Egregore.Client.WebGL;

namespace Egregore.Client.Internal;

/// <summary>Lets <see cref="GameClient"/> run in Unity's player for browsers. The exported package calls it.</summary>
public static class WebGLPlayer
{
    /// <summary>
    /// From now on, clients do their I/O through Egregore.jslib, and wait in the frames of this thread's
    /// synchronization context.
    /// </summary>
    /// <param name="call">The library's <c>EgregoreCall</c>.</param>
    /// <param name="read">The library's <c>EgregoreRead</c>.</param>
    /// <exception cref="InvalidOperationException">The thread has no synchronization context.</exception>
    public static void Start(Func<byte[], int, int> call, Action<byte[]> read)
    {
        var context = SynchronizationContext.Current
            ?? throw new InvalidOperationException("Start it on Unity's main thread.");
        var frames = new FrameLoop();
        ClientEnvironment.Current = new WebGLEnvironment(new JsLibrary(call, read, frames), frames);
        RunFrame(null);

        // What a callback posts runs in the next frame.
        void RunFrame(object? state)
        {
            context.Post(RunFrame, state);
            frames.Poll();
        }
    }
}
