// A stand-in for the few members of Unity that the package's component and sample use, since Unity's own assemblies
// come only with its editor. It checks our code's logic, and proves nothing about Unity.
using System;
using System.Collections.Generic;
using System.Linq;

namespace UnityEngine
{
    public enum PrimitiveType
    {
        Sphere,
        Cube,
    }

    public struct Vector3
    {
        public float x,
            y,
            z;

        public Vector3(float x, float y, float z) => (this.x, this.y, this.z) = (x, y, z);
    }

    public class Object
    {
        internal static readonly List<Object> Scene = new();

        protected Object() => Scene.Add(this);

        public static void Destroy(Object target) => Scene.Remove(target);
    }

    public class MonoBehaviour : Object
    {
        public T GetComponent<T>() => Scene.OfType<T>().Single();
    }

    public sealed class Transform
    {
        public Vector3 position { get; set; }
    }

    public sealed class GameObject : Object
    {
        public Transform transform { get; } = new();

        internal PrimitiveType Shape { get; private set; }

        public static GameObject CreatePrimitive(PrimitiveType type) => new() { Shape = type };
    }

    public sealed class Camera
    {
        public static Camera main { get; } = new();

        public Transform transform { get; } = new();
    }

    public static class Application
    {
        public static bool runInBackground { get; set; }

        public static string persistentDataPath => ".";
    }

    public static class Debug
    {
        public static void Log(object message) => Console.WriteLine(message);

        public static void LogError(object message) => throw new InvalidOperationException(message.ToString());
    }

    public static class Input
    {
        internal static Vector3 Stick = default;

        public static float GetAxisRaw(string axisName) => axisName == "Horizontal" ? Stick.x : Stick.y;
    }

    public sealed class TooltipAttribute : Attribute
    {
        public TooltipAttribute(string tooltip) { }
    }

    public sealed class DefaultExecutionOrder : Attribute
    {
        public DefaultExecutionOrder(int order) { }
    }

    public sealed class RequireComponent : Attribute
    {
        public RequireComponent(Type requiredComponent) { }
    }
}

namespace UnityEngine.Events
{
    public delegate void UnityAction<T>(T value);

    public class UnityEvent<T>
    {
        private UnityAction<T> _listeners;

        public void AddListener(UnityAction<T> call) => _listeners += call;

        public void Invoke(T value) => _listeners?.Invoke(value);
    }
}
